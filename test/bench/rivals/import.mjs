/** Lets code in other directories import the packages installed here, by resolving names from this directory. */
export const importHere = (name) => import(name);
