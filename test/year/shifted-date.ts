// Importing this shifts the date of the process, at first by SHIFT_MS.
export const shift = { ms: Number(process.env.SHIFT_MS ?? 0) };

const RealDate = Date;
const now = () => RealDate.now() + shift.ms;

globalThis.Date = new Proxy(RealDate, {
  construct: (_, args, target) => Reflect.construct(RealDate, args.length > 0 ? args : [now()], target),
  get: (_, key) => (key === 'now' ? now : Reflect.get(RealDate, key)),
});
