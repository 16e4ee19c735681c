/** The path of the node's pages, with a slash at its end. This script is served as `<ROOT>ui/assets/<name>`. */
export const ROOT: string = new URL(import.meta.url).pathname.replace(/ui\/assets\/[^/]*$/, '');

/** If this port is read-only: the URL of the one that takes changes. */
export const CHANGES_AT: string | undefined =
  document.documentElement.getAttribute('data-changes-at') ?? undefined;

/** Whether changes and values need the admin token. */
export const HAS_TOKEN: boolean = document.documentElement.hasAttribute('data-has-token');

/** Whether the node refuses to write values, because it has no file for them. */
export const LACKS_VALUES_FILE: boolean =
  document.documentElement.hasAttribute('data-lacks-values-file');
