package org.apache.seata.spring.annotation;

/** Stands in for the type of this name, because its library is large. */
public class GlobalTransactionScanner {}
