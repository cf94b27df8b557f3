// TypeDoc reads the search field as a Lunr query, in which `check:changed` is an error and `--steps` excludes a word.
// It therefore gets only the words. It matches parts of words, so the shortest would be found on every page.
{
  const field = document.getElementById('tsd-search-input');
  const { get, set } = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value');

  const readWords = () => {
    const words = get.call(field).match(/[\p{L}\p{N}_]+(\.[\p{L}\p{N}_]+)*/gu) ?? [];
    const long = words.filter((word) => word.length > 2);
    return (long.length > 0 ? long : words).join(' ');
  };
  Object.defineProperty(field, 'value', { get: readWords, set });
}
