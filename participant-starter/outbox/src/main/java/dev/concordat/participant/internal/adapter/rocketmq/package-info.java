/** Intercepts RocketMQ's producers, so that the outbox can store their messages. */
@NullMarked
package dev.concordat.participant.internal.adapter.rocketmq;

import org.jspecify.annotations.NullMarked;
