// A proxy may serve the node below a path, which the description does not know.
const root = new URL("..", document.currentScript.src);

SwaggerUIBundle({
  url: "../openapi.json",
  dom_id: "#swagger-ui",
  deepLinking: true,
  docExpansion: "list",
  layout: "BaseLayout",
  presets: [SwaggerUIBundle.presets.apis],
  requestInterceptor(request) {
    const target = new URL(request.url, location);
    if (!request.loadSpec && target.origin === root.origin) {
      request.url = root.href + target.pathname.slice(1) + target.search;
    }
    return request;
  },
  validatorUrl: null,
});
