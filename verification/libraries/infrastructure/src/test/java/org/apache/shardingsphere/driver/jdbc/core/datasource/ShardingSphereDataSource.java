package org.apache.shardingsphere.driver.jdbc.core.datasource;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Stands in for the type of this name, because its library is large. */
public class ShardingSphereDataSource extends DriverManagerDataSource {}
