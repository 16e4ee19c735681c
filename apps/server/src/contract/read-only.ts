/** The title of the problem with which a node refuses a change that has only the read-only token. */
export const READ_ONLY_TITLE = 'This token is read-only';
