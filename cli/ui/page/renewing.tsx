/** The mark of an answer that is behind the map. */
export function Renewing({ isStale }: { readonly isStale: boolean | undefined }) {
  return isStale === true ? (
    <p class="renewing">Out of date. A new answer is on its way …</p>
  ) : null;
}
