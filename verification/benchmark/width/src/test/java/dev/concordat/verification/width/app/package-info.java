/** The measured application. It runs unchanged without the starter, whose annotations the JVM then ignores. */
package dev.concordat.verification.width.app;
