hocuspocus-344:
  budget: null
  fixed:
    verdict: passes
  linlab:
    verdict: found
lokijs-509:
  budget: null
  fixed:
    verdict: fails
  linlab:
    verdict: found
lowdb-549:
  budget: null
  linlab:
    verdict: other failure
nedb-265:
  budget: null
  fixed:
    verdict: passes
  linlab:
    verdict: found
nedb-92:
  budget: null
  fixed:
    verdict: passes
  linlab:
    verdict: found
node-json-db-24:
  budget: null
  fixed:
    verdict: fails
  linlab:
    verdict: found
node-persist-94:
  budget: null
  linlab:
    verdict: found
sharedb-327:
  budget: null
  fixed:
    verdict: passes
  linlab:
    verdict: found
write-file-atomic-64:
  budget: null
  fixed:
    verdict: passes
  linlab:
    verdict: found
