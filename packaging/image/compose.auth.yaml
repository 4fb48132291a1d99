# Adds authentication to compose.yaml. ROOT_PASSWORD_FILE is the absolute path of a file with the password of root.
# The containers' user must be able to read that file, so give it the mode 644 and keep it in a folder with the mode 700.
x-member: &member
  environment:
    METASTORE_INITIAL_ROOT_PASSWORD_FILE: /run/secrets/root-password
  secrets: [root-password]

services:
  n1: *member
  n2: *member
  n3: *member

secrets:
  root-password:
    file: ${ROOT_PASSWORD_FILE:?must name a file with the password of root}
