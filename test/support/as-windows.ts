/** Variables with which Node reports Windows as its platform. Nothing else behaves like Windows. */
export const AS_WINDOWS = {
  NODE_OPTIONS: "--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'win32'})",
};
