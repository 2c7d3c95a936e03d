#!/usr/bin/env bash
# Prints the commands of docs/install.md as one script, up to the renewal of the certificate.
sed -n '/^```sh$/,/^```$/{/^```/!p}' "$(dirname "$0")/../../docs/install.md"
