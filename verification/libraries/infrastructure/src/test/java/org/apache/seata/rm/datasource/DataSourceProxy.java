package org.apache.seata.rm.datasource;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Stands in for the type of this name, because its library is large. */
public class DataSourceProxy extends DriverManagerDataSource {}
