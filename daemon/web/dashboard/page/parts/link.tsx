interface LinkProps {
  readonly to: string | undefined;
  readonly children: string;
}

/** An external link. The URL comes from a service, so anything but http(s) is rendered as plain text. */
export function Link({ to = '', children }: LinkProps) {
  if (!/^https?:\/\//.test(to)) return <>{children}</>;
  return (
    <a href={to} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}
