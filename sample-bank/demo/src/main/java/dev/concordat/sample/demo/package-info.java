/** The demo, which starts the sample, runs a failure scenario on the terminal, and stops all processes when it exits. */
@NullMarked
package dev.concordat.sample.demo;

import org.jspecify.annotations.NullMarked;
