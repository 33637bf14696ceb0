# A base for tools/cli/Dockerfile. The context's folder "java" is a runtime that jlink has made.
ARG BASE
FROM ${BASE}
COPY java /opt/java/runtime
ENV JAVA_HOME=/opt/java/runtime PATH=/opt/java/runtime/bin:/usr/bin:/bin
