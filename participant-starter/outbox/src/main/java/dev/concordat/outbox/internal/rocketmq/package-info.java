/** Stores and publishes the messages of RocketMQ templates. */
@NullMarked
package dev.concordat.outbox.internal.rocketmq;

import org.jspecify.annotations.NullMarked;
