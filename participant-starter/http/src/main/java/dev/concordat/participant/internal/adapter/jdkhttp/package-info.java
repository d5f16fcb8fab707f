/** Propagates global transactions through the JDK's {@code HttpClient}. */
@NullMarked
package dev.concordat.participant.internal.adapter.jdkhttp;

import org.jspecify.annotations.NullMarked;
