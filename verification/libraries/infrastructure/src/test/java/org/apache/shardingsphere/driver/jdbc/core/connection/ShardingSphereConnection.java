package org.apache.shardingsphere.driver.jdbc.core.connection;

import java.sql.Connection;

/** Stands in for the type of this name, because its library is large. */
public interface ShardingSphereConnection extends Connection {}
