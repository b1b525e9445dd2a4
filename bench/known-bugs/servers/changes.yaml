# Each change gives a real server an unsafe setting or version.

- name: etcd-no-fsync
  bug: etcd runs with `--unsafe-no-fsync`
  file: etcd.ts
  find: "['etcd',"
  replace: "['etcd', '--unsafe-no-fsync',"
- name: etcd-single-14370
  bug: etcd 3.4.16 replies before it writes its log
  file: etcd.ts
  find: "['etcd',"
  replace: "['etcd-3.4.16',"
  program: etcd-3.4.16
- name: mongodb-w1
  bug: 'A failover rolls back writes with `w: 1`'
  file: mongodb.ts
  find: "w: 'majority'"
  replace: 'w: 1'
