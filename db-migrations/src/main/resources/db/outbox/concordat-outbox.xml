<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd"
  logicalFilePath="concordat-outbox">
  <!-- For an application whose own Liquibase creates the outbox table. -->
  <changeSet id="concordat-outbox-1" author="concordat" dbms="postgresql">
    <sqlFile path="db/outbox/postgresql/R__concordat_outbox.sql"/>
  </changeSet>
  <changeSet id="concordat-outbox-mysql-1" author="concordat" dbms="mysql,mariadb">
    <sqlFile path="db/outbox/mysql/R__concordat_outbox.sql"/>
  </changeSet>
</databaseChangeLog>
