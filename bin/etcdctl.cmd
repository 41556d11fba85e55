@echo off
rem Command line client for running members of Pharos or etcd. See etcdctl --help and docs/reference/etcdctl.md.
setlocal
set "launch_tool=etcdctl"
call "%~dp0libexec\launch.cmd" etcdctl
if errorlevel 1 exit /b 1
set launch_arguments=%*
%launch_java% %*
exit /b %errorlevel%
