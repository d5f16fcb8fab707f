<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd"
  logicalFilePath="concordat-tcc">
  <!-- For an application whose own Liquibase creates the table of TCC records. -->
  <changeSet id="concordat-tcc-1" author="concordat" dbms="postgresql">
    <sqlFile path="db/tcc/postgresql/R__concordat_tcc.sql"/>
  </changeSet>
  <changeSet id="concordat-tcc-mysql-1" author="concordat" dbms="mysql,mariadb">
    <sqlFile path="db/tcc/mysql/R__concordat_tcc.sql"/>
  </changeSet>
</databaseChangeLog>
