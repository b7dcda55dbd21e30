/** Tests of the packages under a real systemd, kubelet or container runtime, on machines made of Linux namespaces. */
package dev.banyan.dist.lab;
