@echo off
rem Starts a member, or one of the commands that "pharos help" lists. docs/reference/configuration.md describes the
rem variables JAVA_HOME, PHAROS_HEAP and PHAROS_JAVA_OPTS.
setlocal
set "launch_tool=pharos"
set "launch_name=%~1"
if not defined launch_name set "launch_name=server"
if "%launch_name%"=="help" goto help
if "%launch_name%"=="--help" goto overview
for %%t in (etcdctl etcdctlv2 etcdutl haproxy-template demo) do if "%launch_name%"=="%%t" goto other_program
if "%launch_name:~0,1%"=="-" set "launch_name=server"
if not "%launch_name%"=="cluster" goto run
rem It starts members with this file, and the options are meant for them.
set "PHAROS_COMMAND=%~f0"
set "PHAROS_MEMBER_JAVA_OPTS=%PHAROS_JAVA_OPTS%"
set "PHAROS_JAVA_OPTS="

:run
call "%~dp0libexec\launch.cmd" "%launch_name%"
if errorlevel 1 exit /b 1
set launch_arguments=%*
%launch_java% %*
exit /b %errorlevel%

:other_program
echo pharos: on Windows, %launch_name% is not a command of pharos; only etcdctl has a launcher, bin\etcdctl 1>&2
exit /b 1

:help
if "%~2"=="" goto overview
call "%~f0" %2 %3 %4 --help
exit /b %errorlevel%

:overview
type "%~dp0libexec\help"
exit /b 0
