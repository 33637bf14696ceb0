# Behaves like the public Redis image as far as our tests rely on it.
ARG BASE
FROM ${BASE}
EXPOSE 6379
WORKDIR /tmp
CMD ["redis-server", "--protected-mode", "no"]
