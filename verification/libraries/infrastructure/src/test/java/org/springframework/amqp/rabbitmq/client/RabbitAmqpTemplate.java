package org.springframework.amqp.rabbitmq.client;

/** Stands in for the type of this name, because its library is large. */
public class RabbitAmqpTemplate {}
