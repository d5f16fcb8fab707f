package io.seata.spring.annotation;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stands in for the type of this name, because its library is large. */
@Retention(RetentionPolicy.RUNTIME)
public @interface GlobalTransactional {}
