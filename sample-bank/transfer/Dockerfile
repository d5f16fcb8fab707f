# Build the jar first: mvn -Dmaven.test.skip package
FROM eclipse-temurin:25-jre
RUN useradd --system --uid 10001 --create-home concordat
WORKDIR /opt/transfer
# A training run during the image build, without a database, creates an AOT cache that halves the startup time.
# It mounts the whole context, because the mount of a missing jar would fail without naming the remedy.
# It runs as root, because after a build with a strict umask no other user can read the jar.
RUN --mount=type=bind,target=/tmp/context \
    jar=/tmp/context/target/concordat-sample-transfer.jar; \
    test -f $jar || { echo "${jar##*/} is missing. Build it first: mvn -Dmaven.test.skip package" >&2; exit 1; }; \
    java -Djarmode=tools -jar $jar extract --destination . --application-filename transfer.jar \
 && mkdir transfer-data \
 && java -XX:AOTCacheOutput=transfer.aot -Xlog:aot=off -Dspring.context.exit=onRefresh -jar transfer.jar \
         --spring.flyway.enabled=false --spring.data.jdbc.dialect=postgresql --logging.level.root=off \
         --spring.datasource.url=jdbc:postgresql://127.0.0.1:1/none \
 && chown -R concordat: /opt/transfer
USER concordat
EXPOSE 8710
# The heap follows the container's memory limit, and stays below 32 GB, above which the AOT cache would be unusable.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-XX:+UseCompressedOops", "-XX:AOTCache=transfer.aot", "-Xlog:aot=off", "-jar", "transfer.jar"]
