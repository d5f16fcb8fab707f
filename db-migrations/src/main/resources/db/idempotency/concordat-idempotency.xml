<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd"
  logicalFilePath="concordat-idempotency">
  <!-- For an application whose own Liquibase creates the table of idempotency keys. -->
  <changeSet id="concordat-idempotency-1" author="concordat" dbms="postgresql">
    <sqlFile path="db/idempotency/postgresql/R__concordat_idempotency.sql"/>
  </changeSet>
  <changeSet id="concordat-idempotency-mysql-1" author="concordat" dbms="mysql,mariadb">
    <sqlFile path="db/idempotency/mysql/R__concordat_idempotency.sql"/>
  </changeSet>
</databaseChangeLog>
