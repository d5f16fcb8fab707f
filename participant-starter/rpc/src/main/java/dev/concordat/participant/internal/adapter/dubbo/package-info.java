/** Propagates global transactions through Apache Dubbo, with its filters and attachments. */
@NullMarked
package dev.concordat.participant.internal.adapter.dubbo;

import org.jspecify.annotations.NullMarked;
