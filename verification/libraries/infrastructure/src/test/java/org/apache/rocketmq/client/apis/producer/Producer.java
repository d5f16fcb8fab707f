package org.apache.rocketmq.client.apis.producer;

/** Stands in for the type of this name, because its library is large. */
public interface Producer {}
