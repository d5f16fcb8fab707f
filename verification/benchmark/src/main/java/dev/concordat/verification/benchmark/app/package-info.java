/** The measured application, which is the same for every product. */
@NullMarked
package dev.concordat.verification.benchmark.app;

import org.jspecify.annotations.NullMarked;
