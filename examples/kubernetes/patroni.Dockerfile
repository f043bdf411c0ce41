# The image of patroni.yaml.
FROM debian:bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends patroni postgresql-15 && rm -rf /var/lib/apt/lists/*
RUN useradd --uid 5432 patroni
