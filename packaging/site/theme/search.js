// Lets readers search for names such as --client-url. Lunr takes a hyphen for an operator or a
// separator, and the theme has no hook for queries, so this changes them on their way to its worker.
{
  const post = Worker.prototype.postMessage;
  // The worker parses a query twice, so a hyphen is escaped twice.
  const literal = (query) => query.replace(/(^|\s)-+/g, '$1').replace(/-/g, String.raw`\\\-`);
  Worker.prototype.postMessage = function (message, ...rest) {
    const isQuery = typeof message?.data === 'string';
    post.call(this, isQuery ? { ...message, data: literal(message.data) } : message, ...rest);
  };
}
