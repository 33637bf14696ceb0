# Behaves like the public etcd image: no entry point, the command is the program.
ARG BASE
FROM ${BASE}
EXPOSE 2379 2380
VOLUME /var/lib/etcd
WORKDIR /
CMD ["etcd", "--data-dir=/var/lib/etcd", "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://0.0.0.0:2379", "--auto-compaction-retention=1h"]
