/** The path of the node's pages, with a slash at its end. This script is served as `<ROOT>ui/assets/<name>`. */
export const ROOT: string = new URL(import.meta.url).pathname.replace(/ui\/assets\/[^/]*$/, '');

/** If this port is read-only: the URL of the one that takes changes. */
export const CHANGES_AT: string | undefined =
  document.documentElement.getAttribute('data-changes-at') ?? undefined;
