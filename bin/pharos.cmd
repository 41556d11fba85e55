@echo off
rem Starts a member, or one of the commands that "pharos help" lists. docs/reference/configuration.md describes the
rem variables JAVA_HOME, PHAROS_HEAP and PHAROS_JAVA_OPTS.
setlocal
set "pharos_tool=pharos"
set "pharos_name=%~1"
if not defined pharos_name set "pharos_name=server"
if "%pharos_name%"=="help" goto help
if "%pharos_name%"=="--help" goto overview
if "%pharos_name:~0,1%"=="-" set "pharos_name=server"
if not "%pharos_name%"=="cluster" goto run
rem It starts members with this file, and the options are meant for them.
set "PHAROS_COMMAND=%~f0"
set "PHAROS_MEMBER_JAVA_OPTS=%PHAROS_JAVA_OPTS%"
set "PHAROS_JAVA_OPTS="

:run
call "%~dp0libexec\launch.cmd" "%pharos_name%"
if errorlevel 1 exit /b 1
%pharos_java% %*
exit /b %errorlevel%

:help
if "%~2"=="" goto overview
call "%~f0" %2 %3 %4 --help
exit /b %errorlevel%

:overview
type "%~dp0libexec\help"
exit /b 0
