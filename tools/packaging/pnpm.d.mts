export const PNPM: string;
export const PUBLISHED: string;
