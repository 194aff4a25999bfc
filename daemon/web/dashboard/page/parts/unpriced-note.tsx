export function UnpricedNote() {
  return (
    <p class="quiet">
      Amounts omit a model that is free or has no known price. Set its <code>prices</code> in <code>model.catalog</code>
      .
    </p>
  );
}
