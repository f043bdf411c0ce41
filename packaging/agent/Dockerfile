# The image of Clew's agent for `--cluster kubernetes`. Clew sends the agent itself, so one image serves for all releases.
# The base has the other programs that the agent needs: Node.js 26, sh, perl and coreutils.
FROM node:26-bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends nftables && rm -rf /var/lib/apt/lists/*
