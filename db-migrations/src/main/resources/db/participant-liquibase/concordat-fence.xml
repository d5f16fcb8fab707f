<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd"
  logicalFilePath="concordat-fence">
  <!-- To be included by an application whose own Liquibase makes the fence table. -->
  <changeSet id="concordat-fence-1" author="concordat" dbms="postgresql">
    <sqlFile path="db/participant/V1__concordat_fence.sql" splitStatements="false"/>
  </changeSet>
  <changeSet id="concordat-fence-mysql-1" author="concordat" dbms="mysql,mariadb">
    <sqlFile path="db/participant-mysql/V1__concordat_fence.sql" stripComments="true"/>
  </changeSet>
</databaseChangeLog>
