# `make image` fills the folder that this is built in.
FROM scratch
COPY narad /narad
COPY narad.json /etc/narad/narad.json
COPY certs /etc/ssl/certs
COPY --chown=10001:10001 data /var/lib/narad
USER 10001:10001
VOLUME /var/lib/narad
EXPOSE 7942 7943 7944
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s CMD ["/narad", "server", "health"]
ENTRYPOINT ["/narad"]
CMD ["serve", "--config", "/etc/narad/narad.json"]
