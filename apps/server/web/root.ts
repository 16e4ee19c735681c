/** The path of the node's pages, with a slash at its end. This script is served as `<ROOT>ui/assets/<name>`. */
export const ROOT: string = new URL(import.meta.url).pathname.replace(/ui\/assets\/[^/]*$/, '');
